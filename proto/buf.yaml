version: v2
lint:
  use:
    - STANDARD
    - COMMENTS
  except:
    # Services have plain names, such as `Seating`.
    - SERVICE_SUFFIX
    # A method returns the resource itself, such as `Order`, so several methods share a response type.
    - RPC_RESPONSE_STANDARD_NAME
    - RPC_REQUEST_RESPONSE_UNIQUE
    # Enum values have no prefix, such as `PRESALE`: clients see these names in JSON and in error reasons.
    - ENUM_VALUE_PREFIX
  ignore_only:
    # The standard names of these files and their Go packages are not ours to choose.
    PACKAGE_VERSION_SUFFIX: [google]
    PACKAGE_SAME_GO_PACKAGE: [google]
breaking:
  # The strictest category. It protects generated source code, the wire format and JSON.
  use:
    - FILE
