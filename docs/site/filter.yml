apiRules:
- exclude:
    uidRegex: ^OrleansCodeGen
- exclude:
    uidRegex: ^System\.(Object|ValueType|Attribute|Exception)\.
    type: Member
