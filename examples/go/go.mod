module one-in-go

go 1.27

// `pulumi package add ../..` generates the component's SDK in sdks/, and adds it here.
require github.com/pulumi/pulumi/sdk/v3 v3.283.0
