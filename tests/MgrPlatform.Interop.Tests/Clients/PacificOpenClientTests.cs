using MgrPlatform.Interop.Tests.Clusters;

namespace MgrPlatform.Interop.Tests.Clients;

[Collection(PacificOpenCollection.Name)]
[Trait("matrix", "full")]
public sealed class PacificOpenClientTests(PacificOpenFixture fixture) : ClientTests(fixture);
