module attempts

go 1.23
