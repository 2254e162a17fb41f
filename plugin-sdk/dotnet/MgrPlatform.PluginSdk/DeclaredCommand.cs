namespace MgrPlatform.PluginSdk;

/// <summary>A command that is declared in Ceph's signature syntax.</summary>
/// <param name="Signature">The prefix and the arguments: <c>fs status name=fs,type=CephString,req=false</c>.</param>
/// <param name="Description">Its help, one sentence.</param>
/// <param name="Permission">What the caller needs: <c>r</c>, <c>w</c> or <c>rw</c>.</param>
/// <param name="Poll">Ceph's CLI repeats the command automatically.</param>
public sealed record DeclaredCommand(string Signature, string Description, string Permission = "rw", bool Poll = false)
{
    /// <summary>The names of the arguments whose values are kept out of logs, the audit log and the console.</summary>
    public IReadOnlyList<string> SecretArguments { get; init; } = [];
}
