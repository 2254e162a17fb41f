using MgrPlatform.Interop.Tests.Clusters;

namespace MgrPlatform.Interop.Tests.Clients;

[Collection(ReefCollection.Name)]
[Trait("matrix", "full")]
public sealed class ReefClientTests(ReefFixture fixture) : CephxClientTests(fixture);
