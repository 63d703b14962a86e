module mockube

go 1.27
