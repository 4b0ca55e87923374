//! The form-encoded parameters of a request, such as `metadata[order]=1&expand[]=latest_charge`.

use std::collections::BTreeMap;

use crate::error::ApiError;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Params(Vec<(String, String)>);

impl Params {
    pub(crate) fn parse(form: &[u8]) -> Self {
        Self(url::form_urlencoded::parse(form).into_owned().collect())
    }

    /// Refuses every parameter but these and `expand`.
    pub(crate) fn allow_only(&self, known: &[&str]) -> Result<(), ApiError> {
        let mut names = self.0.iter().filter_map(|(name, _)| name.split('[').next());
        let unknown = names.find(|name| *name != "expand" && !known.contains(name));
        unknown.map_or(Ok(()), |name| Err(ApiError::refuse_parameter("parameter_unknown", name)))
    }

    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str())
    }

    pub(crate) fn require(&self, name: &str) -> Result<&str, ApiError> {
        self.get(name).ok_or_else(|| ApiError::refuse_parameter("parameter_missing", name))
    }

    /// A number that is not negative.
    pub(crate) fn get_number(&self, name: &str) -> Result<Option<i64>, ApiError> {
        let parse = |text: &str| text.parse().ok().filter(|number| *number >= 0);
        let invalid = || ApiError::refuse_parameter("parameter_invalid_integer", name);
        self.get(name).map(|text| parse(text).ok_or_else(invalid)).transpose()
    }

    /// The entries of a map, or of a list, whose keys are then empty or numbers.
    fn list_entries(&self, name: &str) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().filter_map(move |(key, value)| {
            Some((key.strip_prefix(name)?.strip_prefix('[')?.strip_suffix(']')?, value.as_str()))
        })
    }

    pub(crate) fn get_list(&self, name: &str) -> Vec<String> {
        self.list_entries(name).map(|(_, value)| value.to_owned()).collect()
    }

    pub(crate) fn get_map(&self, name: &str) -> BTreeMap<String, String> {
        self.list_entries(name).map(|(key, value)| (key.to_owned(), value.to_owned())).collect()
    }

    /// Whether `expand` names this field, or one inside it.
    pub(crate) fn expands(&self, field: &str) -> bool {
        self.list_entries("expand").any(|(_, path)| path.starts_with(field))
    }
}
