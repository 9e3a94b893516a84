name: rookery_client
description: A client of the Rookery messenger back end, with an outbox and an offline store.
version: 0.10.0
publish_to: none

environment:
  sdk: ^3.5.0
