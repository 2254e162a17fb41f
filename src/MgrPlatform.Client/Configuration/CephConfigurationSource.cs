using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Configuration;

/// <summary>Where the options of one entity come from.</summary>
public sealed record CephConfigurationSource
{
    public const string DefaultCluster = "ceph";

    /// <summary>
    /// The entity whose sections apply. <c>[client.admin]</c> overrides <c>[client]</c>, which overrides <c>[global]</c>.
    /// </summary>
    public EntityName Name { get; init; } = new(EntityType.Client, "admin");

    public string Cluster { get; init; } = DefaultCluster;

    /// <summary>
    /// The file given with <c>-c</c>, or a comma-separated list of which the first existing file is used. If null, Ceph's search
    /// path applies.
    /// </summary>
    public string? Path { get; init; }

    /// <summary>The options from the command line, which override any file. Their names need not be normalized.</summary>
    public IReadOnlyDictionary<string, string> Overrides { get; init; } = new Dictionary<string, string>();

    /// <summary>The values of <c>--default-NAME</c>, which replace Ceph's defaults, by normalized name.</summary>
    public IReadOnlyDictionary<string, string> Defaults { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// Looks up the environment variables <c>CEPH_CONF</c>, <c>CEPH_ARGS</c>, <c>CEPH_KEYRING</c> and <c>HOME</c>. Returns null for
    /// one that is not set.
    /// </summary>
    public Func<string, string?> Environment { get; init; } = static _ => null;

    public static CephConfigurationSource FromEnvironment(EntityName name) =>
        new() { Name = name, Environment = System.Environment.GetEnvironmentVariable };
}
