extends: [["spectral:oas", all]]
rules:
  # Whoever runs a portal says these of it.
  info-license: off
  license-url: off
  contact-properties: off
  # Swagger UI shows the tags in this order, the most used first.
  openapi-tags-alphabetical: off
