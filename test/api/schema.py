"""Answers against the schemas of /openapi.json: as much of JSON Schema as they use."""

TYPES = {"object": dict, "array": list, "string": str, "boolean": bool, "integer": int, "number": float,
         "null": type(None)}
KNOWN = {"type", "properties", "required", "items", "additionalProperties", "enum", "$ref", "description",
         "format", "minimum", "maximum"}


class Schemas:
    def __init__(self, document):
        self.document = document

    def find(self, ref):
        value = self.document
        for key in ref.removeprefix("#/").split("/"):
            value = value[key]
        return value

    def faults(self, schema, value, place=""):
        """What doesn't fit; a member that the schema doesn't know is a fault of the schema."""
        assert set(schema) <= KNOWN, schema
        if not schema:
            return []
        if "$ref" in schema:
            return self.faults(self.find(schema["$ref"]), value, place)
        if "enum" in schema and value not in schema["enum"]:
            return [f"{place}: {value!r} is none of {schema['enum']}"]
        kinds = schema.get("type", [])
        kinds = [kinds] if isinstance(kinds, str) else kinds
        if "number" in kinds:
            kinds = [*kinds, "integer"]
        if kinds and type(value) not in [TYPES[kind] for kind in kinds]:
            return [f"{place}: {value!r} is no {kinds}"]
        if isinstance(value, list):
            return [f for i, item in enumerate(value) for f in self.faults(schema["items"], item, f"{place}/{i}")]
        return self._members(schema, value, place) if isinstance(value, dict) else []

    def _members(self, schema, value, place):
        found = [f"{place}/{key}: missing" for key in schema.get("required", []) if key not in value]
        others = schema.get("additionalProperties")
        if others == {} and "properties" in schema:
            others = None  # The schema is open for later releases, but must declare all that this one sends.
        for key, member in value.items():
            known = schema.get("properties", {}).get(key, others)
            if known is None:
                found.append(f"{place}/{key}: not in the schema")
            else:
                found += self.faults(known, member, f"{place}/{key}")
        return found
