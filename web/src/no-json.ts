// Stands in for the JSON form of protobuf messages, which the protocol's client brings along and gRPC-Web never uses. Without it
// each buyer downloads a tenth less.

const refuse = (): never => {
  throw new Error("JSON is left out of this build");
};

export {
  refuse as enumFromJson, refuse as enumToJson, refuse as fromJson, refuse as fromJsonString, refuse as isEnumJson,
  refuse as mergeFromJson, refuse as mergeFromJsonString, refuse as toJson, refuse as toJsonString,
};
