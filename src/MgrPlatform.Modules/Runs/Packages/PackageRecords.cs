using System.Buffers.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>
/// The small keys that a cluster has about packages, at one moment. They are stored under <c>mgr/</c>, which every manager follows, under a
/// name that no module can have.
/// </summary>
internal sealed class PackageRecords(KeySnapshot keys)
{
    public const string Prefix = "mgr/.packages/";
    public const string ModulePrefix = Prefix + "modules/";
    public const string TrustPrefix = Prefix + "trust/";
    public const string ManagerPrefix = Prefix + "managers/";
    public const string RequiredKey = Prefix + "require_signature";
    public const string UnsignedAllowedKey = Prefix + "allow_unsigned";
    public const string SandboxRequiredKey = Prefix + "require_sandbox";
    public const string IndexKey = Prefix + "index";

    /// <summary>A client resends its command as soon as the next manager is active, so few other commands can come first.</summary>
    private const int RememberedRequests = 16;

    public static readonly RecordSet<Installation> Installations =
        new(ModulePrefix, Installation.CurrentFormat, PackageJson.Default.Installation)
        {
            // Both become paths.
            IsValid = static (module, record) =>
                PackageContents.IsName(module) && record.Packages.All(static package => PackageContents.IsChecksum(package.Sha256)),
            Fallback = "A running module keeps its code; run 'ceph module remove {module}' and install the package again",
        };

    public static readonly RecordSet<RemovedPackage> Removals =
        new(Prefix + "removed/", RemovedPackage.CurrentFormat, PackageJson.Default.RemovedPackage)
        {
            Fallback = "A resent package command may run twice; remove the key with 'ceph config-key rm {key}'",
            IsPurged = true,
        };

    public static readonly RecordSet<VersionReport> Reports =
        new(ManagerPrefix, VersionReport.CurrentFormat, PackageJson.Default.VersionReport)
        {
            Fallback = "The module versions of that manager are unknown; remove the key with 'ceph config-key rm {key}'",
        };

    public IEnumerable<string> Modules => Installations.Names(keys);

    /// <summary>The setting <c>module trust require on</c>, which exempts no package.</summary>
    public bool RequiresSignature => keys.ContainsKey(RequiredKey);

    /// <summary>The setting <c>module trust require off</c>.</summary>
    public bool AllowsUnsigned => !RequiresSignature && keys.ContainsKey(UnsignedAllowedKey);

    /// <summary>A new package needs a signature. Unless the operator has decided, that is so once a key is trusted.</summary>
    public bool ExpectsSignature => RequiresSignature || (!AllowsUnsigned && TrustedKeys.Any());

    /// <summary>The setting of <c>module trust require-sandbox</c>.</summary>
    public bool RequiresSandbox => keys.ContainsKey(SandboxRequiredKey);

    public string? Index => keys.GetValueOrDefault(IndexKey);

    /// <summary>A damaged key is still listed, but verifies no signature.</summary>
    public IEnumerable<(string Name, byte[] Key)> TrustedKeys =>
        from trusted in keys.Below(TrustPrefix)
        select (trusted.Key, Base64.IsValid(trusted.Value) ? Convert.FromBase64String(trusted.Value) : []);

    /// <exception cref="CommandException">Its key cannot be read.</exception>
    public Installation? Find(string module) => Installations.Find(keys, module) switch
    {
        { Problem: { } problem, IsNewer: true } => throw new CommandException(Errno.NotSupported, problem),
        { Problem: { } problem } => throw new CommandException(
            Errno.Invalid, $"{problem}; run 'ceph module remove {module}' and install the package again"),
        var stored => stored.Value,
    };

    /// <summary>Whether this command has changed the module's package already, and is being resent.</summary>
    public bool HasRun(string module, string? request) => request is not null && RequestsOf(module)?.Contains(request) == true;

    /// <summary>The <see cref="Installation.Requests"/> after this command's change.</summary>
    public string[]? RequestsAfter(string module, string? request) =>
        request is null ? RequestsOf(module) : [.. (RequestsOf(module) ?? []).Prepend(request).Distinct().Take(RememberedRequests)];

    public VersionReport? ReportOf(string manager) => Reports.Find(keys, manager).Value;

    public bool IsStored(string module, string sha256) =>
        Installations.Find(keys, module).Value?.Packages.Any(package => package.Sha256 == sha256) == true;

    // A removal stores its record first, so that record counts only once the installation is gone.
    private string[]? RequestsOf(string module) =>
        Installations.Find(keys, module) is { Exists: true } stored ? stored.Value?.Requests : Removals.Find(keys, module).Value?.Requests;
}
