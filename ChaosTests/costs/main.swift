CostsCommand.main()
