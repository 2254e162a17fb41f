using MgrPlatform.Interop.Tests.Clusters;

namespace MgrPlatform.Interop.Tests.Clients;

[Collection(PacificQuorumCollection.Name)]
[Trait("matrix", "full")]
public sealed class PacificQuorumClientTests(PacificQuorumFixture fixture) : CephxClientTests(fixture);
