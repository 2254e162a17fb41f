format: 1
modules:
  hello:
    version: 1.10
    mode: observe
    options:
      country: no
      interval: 5m
  big:
    url: https://example.org/modules/big-1.0.0.mgrp
    sha256: 1234567890123456789012345678901234567890123456789012345678901e23
  prometheus:
    enabled: no
