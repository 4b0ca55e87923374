//! Checks the option `(rules)` of every method, and writes the table that `proto/src/methods.rs` includes.

use protox::prost_reflect::{DescriptorPool, DynamicMessage, Kind, MethodDescriptor};

use crate::names::in_rust;

pub(crate) fn write_method_table(api: &DescriptorPool) -> Result<String, String> {
    let option = api.get_extension_by_name("earlybird.v1.rules").ok_or("there is no option rules")?;
    let (mut rows, mut arms) = (String::new(), String::new());
    let methods = api.services().flat_map(|service| service.methods().collect::<Vec<_>>());
    for (index, method) in methods.enumerate() {
        let path = format!("/{}/{}", method.parent_service().full_name(), method.name());
        let options = method.options();
        let rules = options.get_extension(&option);
        let rules = rules.as_message().filter(|_| options.has_extension(&option));
        let rules = rules.ok_or_else(|| format!("{path}: the option (rules) is missing"))?;
        let fields = write_fields(&method, rules).map_err(|error| format!("{path}: {error}"))?;
        rows += &format!("    ApiMethod {{ path: {path:?}, {fields} }},\n");
        arms += &format!("        {path:?} => Some(&METHODS[{index}]),\n");
    }
    Ok(format!(
        "/// Every method of the API.\npub static METHODS: &[ApiMethod] = &[\n{rows}];\n\n\
         /// Finds a method by the path of its calls.\n#[must_use]\n\
         pub fn find_method(path: &str) -> Option<&'static ApiMethod> {{\n    \
         match path {{\n{arms}        _ => None,\n    }}\n}}\n"
    ))
}

fn write_fields(method: &MethodDescriptor, rules: &DynamicMessage) -> Result<String, String> {
    let role = read_enum(rules, "role")?;
    read_enum(rules, "guarantee")?;
    // A boolean field is present only if it is true.
    let [organisers, browsers, read_only, admin_log] =
        ["organisers", "browsers", "read_only", "admin_log"].map(|flag| rules.has_field_by_name(flag));
    if (browsers || admin_log && role != "Public") && role != "Buyer" {
        return Err("browsers and admin_log need the role BUYER".into());
    }
    let name = format!("{}/{}", method.parent_service().name(), method.name());
    let request = method.input().full_name().to_owned();
    let is_client_stream = method.is_client_streaming();
    let is_stream = is_client_stream || method.is_server_streaming();
    let routing_field = match rules.get_field_by_name("route_by").as_ref().and_then(|field| field.as_str()) {
        None | Some("") => "None".into(),
        Some(_) if is_stream => return Err("route_by needs a unary method".into()),
        Some(field) => write_routing_field(method, field)?,
    };
    Ok(format!(
        "name: {name:?}, request: {request:?}, \
         access: Access {{ role: Role::{role}, is_for_organisers: {organisers} }}, \
         is_for_browsers: {browsers}, is_read_only: {read_only}, logs_admin_calls: {admin_log}, \
         routing_field: {routing_field}, is_client_stream: {is_client_stream}, is_stream: {is_stream}"
    ))
}

/// Returns the Rust name of a required enum field's value.
fn read_enum(rules: &DynamicMessage, name: &str) -> Result<String, String> {
    // `fields` skips a field that has its default value.
    let field = rules.fields().find(|(field, _)| field.name() == name);
    let value = field.and_then(|(field, value)| field.kind().as_enum()?.get_value(value.as_enum_number()?));
    value.map(|value| in_rust(value.name())).ok_or_else(|| format!("{name} is missing"))
}

fn write_routing_field(method: &MethodDescriptor, name: &str) -> Result<String, String> {
    let field = method.input().get_field_by_name(name).filter(|field| !field.is_list());
    let field = field.ok_or_else(|| format!("route_by: the request has no singular field {name}"))?;
    let is_performance = match field.kind() {
        Kind::String => false,
        Kind::Message(message) if message.name() == "Performance" => true,
        _ => return Err(format!("route_by: {name} is neither a string nor a Performance")),
    };
    Ok(format!("Some(RoutingField {{ number: {}, is_performance: {is_performance} }})", field.number()))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Generates the table of an API with one method, which has this response and body.
    fn generate_table(response: &str, body: &str) -> Result<String, String> {
        let folder = tempfile::tempdir().unwrap();
        let source = format!(
            r#"syntax = "proto3";
            package earlybird.v1;
            import "earlybird/v1/options.proto";
            message Seat {{ uint32 number = 1; string parent = 2; repeated string names = 3; }}
            service Trial {{ rpc Take(Seat) returns ({response}) {{ {body} }} }}"#
        );
        std::fs::write(folder.path().join("trial.proto"), source).unwrap();
        let root = concat!(env!("CARGO_MANIFEST_DIR"), "/..");
        let mut compiler = protox::Compiler::new([folder.path(), root.as_ref()]).unwrap();
        write_method_table(&compiler.open_file("trial.proto").unwrap().descriptor_pool())
    }

    #[test]
    fn table_has_the_declared_rules() {
        let rules =
            r#"role: BUYER, browsers: true, read_only: false, route_by: "parent", guarantee: DURABLE"#;
        let table = generate_table("Seat", &format!("option (rules) = {{ {rules} }};")).unwrap();
        for expected in [
            r#""/earlybird.v1.Trial/Take" => Some(&METHODS[0])"#,
            "role: Role::Buyer, is_for_organisers: false",
            "is_for_browsers: true, is_read_only: false",
            "number: 2, is_performance: false",
        ] {
            assert!(table.contains(expected), "{expected} in {table}");
        }
    }

    #[test]
    fn method_without_the_option_fails_generation() {
        let error = generate_table("Seat", "").unwrap_err();
        assert_eq!(error, "/earlybird.v1.Trial/Take: the option (rules) is missing");
    }

    #[test]
    fn invalid_rules_fail_generation() {
        for (response, rules, cause) in [
            ("Seat", "guarantee: DURABLE", "role is missing"),
            ("Seat", "role: ROLE_UNSPECIFIED, guarantee: DURABLE", "role is missing"),
            ("Seat", "role: BUYER", "guarantee is missing"),
            ("Seat", "role: BFF, browsers: true, guarantee: DURABLE", "need the role BUYER"),
            ("Seat", "role: ADMIN, admin_log: true, guarantee: DURABLE", "need the role BUYER"),
            ("Seat", "role: BUYER, route_by: 'hold', guarantee: DURABLE", "no singular field hold"),
            ("Seat", "role: BUYER, route_by: 'names', guarantee: DURABLE", "no singular field names"),
            ("Seat", "role: BUYER, route_by: 'number', guarantee: DURABLE", "neither a string"),
            ("stream Seat", "role: BUYER, route_by: 'parent', guarantee: DURABLE", "needs a unary method"),
        ] {
            let error = generate_table(response, &format!("option (rules) = {{ {rules} }};")).unwrap_err();
            assert!(error.contains("Trial/Take") && error.contains(cause), "{rules}: {error}");
        }
    }
}
