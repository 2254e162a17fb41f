namespace MgrPlatform.Modules.Data.Backend;

/// <summary>A client of the cluster that a module has itself, such as librados.</summary>
/// <param name="Name">The module's name, or one that it chose.</param>
/// <param name="Addresses">As Ceph writes them: <c>127.0.0.1:0/3585745773</c>.</param>
public sealed record ModuleClient(string Name, string Addresses)
{
    internal string[] SplitAddresses() => Addresses is ['[', 'v', .., ']'] ? Addresses[1..^1].Split(',') : [Addresses];
}
