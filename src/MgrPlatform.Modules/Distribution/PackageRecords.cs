using System.Buffers.Text;
using System.Text;
using System.Text.Json.Serialization.Metadata;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Packages;
using MgrPlatform.Modules.Storage;

namespace MgrPlatform.Modules.Distribution;

/// <summary>
/// The small keys that a cluster has about packages, at one moment. They lie below <c>mgr/</c>, which every manager follows, under a name
/// that no module can have.
/// </summary>
internal sealed class PackageRecords(KeySnapshot keys)
{
    public const string Prefix = "mgr/.packages/";
    public const string ModulePrefix = Prefix + "modules/";
    public const string TrustPrefix = Prefix + "trust/";
    public const string ManagerPrefix = Prefix + "managers/";
    public const string RequiredKey = Prefix + "require_signature";
    public const string SandboxRequiredKey = Prefix + "require_sandbox";
    public const string IndexKey = Prefix + "index";

    public IEnumerable<string> Modules => keys.Below(ModulePrefix).Select(static module => module.Key);

    public bool RequiresSignature => keys.ContainsKey(RequiredKey);

    /// <summary>The setting of <c>module trust require-sandbox</c>.</summary>
    public bool RequiresSandbox => keys.ContainsKey(SandboxRequiredKey);

    public string? Index => keys.GetValueOrDefault(IndexKey);

    /// <summary>A damaged one is there and verifies nothing.</summary>
    public IEnumerable<(string Name, byte[] Key)> TrustedKeys =>
        from trusted in keys.Below(TrustPrefix)
        select (trusted.Key, Base64.IsValid(trusted.Value) ? Convert.FromBase64String(trusted.Value) : []);

    /// <exception cref="CommandException">Its key cannot be read.</exception>
    public Installation? Find(string module)
    {
        var key = ModulePrefix + module;
        var found = Read(key, PackageJson.Default.Installation);

        // Both become paths.
        return found is null
            || (PackageContents.IsName(module) && found.Packages.All(static package => PackageContents.IsChecksum(package.Sha256)))
            ? found
            : throw new CommandException(
                Errno.Invalid, $"the config-key {key} is damaged; run 'ceph module remove {module}' and install the package again");
    }

    public VersionReport? ReportOf(string manager)
    {
        try
        {
            return Read(ManagerPrefix + manager, PackageJson.Default.VersionReport);
        }
        catch (CommandException)
        {
            return null; // As of a manager that writes none.
        }
    }

    /// <returns>What to tell of its signature, behind its name.</returns>
    /// <exception cref="CommandException">The cluster does not take it.</exception>
    public string Admit(PackageReader package)
    {
        if (package.Signature.IsEmpty)
        {
            return RequiresSignature
                ? throw new CommandException(
                    Errno.PermissionDenied, "this cluster accepts signed packages only; sign the package with 'mgrp module sign'")
                : "";
        }

        return PackageSigner.Of(package, TrustedKeys).Name is { } signer
            ? $" (signed by {signer})"
            : !RequiresSignature && !TrustedKeys.Any() ? " (signature not verified: no key is trusted)"
            : throw new CommandException(
                Errno.PermissionDenied,
                "the package was changed after it was signed, or its key is not trusted; see 'ceph module trust ls' and 'trust add'");
    }

    private T? Read<T>(string key, JsonTypeInfo<T> type) =>
        keys.TryGetValue(key, out var json) ? PackageJson.Read(Encoding.UTF8.GetBytes(json), type, $"the config-key {key}") : default;
}
