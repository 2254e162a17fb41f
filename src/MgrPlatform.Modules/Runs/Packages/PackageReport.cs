using System.Text;
using MgrPlatform.Contract.Replies;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>What <c>mgrp module show</c> and <c>--dry-run</c> print about a package.</summary>
/// <param name="Difference">Null when the package was not compared with anything.</param>
public sealed record PackageReport(PluginManifest Manifest, string Sha256, PackageSigner Signer, AccessDifference? Difference)
{
    private const int LabelWidth = 15;

    private string Language => Manifest.Language.ToString().ToLowerInvariant();

    private IEnumerable<string> Capabilities => ModuleAccess.Of(Manifest).CapabilitiesBeyond(ModuleAccess.Nothing);

    /// <summary>Without a final line break.</summary>
    public string ToText()
    {
        var text = new StringBuilder();
        Append(text, "Name:", [Manifest.Name]);
        Append(text, "Version:", [Manifest.Version]);
        Append(text, "Description:", Manifest.Description.Length > 0 ? [Manifest.Description] : []);
        Append(text, "Language:", [Language]);
        Append(text, "SHA-256:", [Sha256]);
        Append(text, "Signer:", [Signer.ToString()]);
        Append(text, "Requires:", Manifest.Requires.Describe());
        Append(text, "Capabilities:", Capabilities.DefaultIfEmpty("none"));
        Append(text, "Sandbox:", DescribeSandbox());
        if (Difference is { From: not null })
        {
            text.Append('\n').Append(Difference.ToText());
        }

        return text.ToString().TrimEnd('\n');
    }

    public PackageReportData ToData() => new()
    {
        Name = Manifest.Name,
        Version = Manifest.Version,
        Description = Manifest.Description,
        Language = Language,
        Sha256 = Sha256,
        Signed = Signer.IsSigned,
        Signer = Signer.Name,
        Requires = [.. Manifest.Requires.Describe()],
        Capabilities = [.. Capabilities],
        Sandbox = Manifest.Sandbox?.ToElement(),
        Difference = Difference is null ? null : new() { From = Difference.From, Added = Difference.Added, Removed = Difference.Removed },
    };

    private static void Append(StringBuilder text, string label, IEnumerable<string> values)
    {
        foreach (var (index, value) in values.Index())
        {
            text.Append((index == 0 ? label : "").PadRight(LabelWidth)).Append(ModuleText.OneLine(value)).Append('\n');
        }
    }

    private IEnumerable<string> DescribeSandbox() => Manifest.Sandbox is { } sandbox
        ? sandbox.Grants().Select(static grant => $"may {grant}").DefaultIfEmpty("no network, no programs, and only its own files")
        : ["none: it can do anything that the manager's user can"];
}
