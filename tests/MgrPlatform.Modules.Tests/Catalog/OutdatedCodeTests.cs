using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class OutdatedCodeTests : IDisposable
{
    private readonly PluginFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", null)]
    [InlineData(""" "level": "0.9" """, null)]
    [InlineData(""" "$schema": "../manifest.schema.json" """, null)]
    [InlineData(""" "$schema": "urn:mgrp:level:0.7", "level": "0.9" """, null)]
    [InlineData(""" "level": "0.6" """, "0.6")]
    [InlineData(""" "level": "0.7" """, "0.7")]
    [InlineData(""" "level": "0.8" """, "0.8")]
    [InlineData(""" "$schema": "urn:mgrp:level:0.7" """, "0.7")]
    public void A_manifest_that_names_an_earlier_level_is_valid_but_its_code_is_refused(string fields, string? level)
    {
        var plugin = Read(fields);

        Assert.Null(plugin.Problem);
        Assert.Equal((level, level is null), (plugin.Manifest!.OutdatedLevel, OutdatedCode.FindRefusal(plugin) is null));
    }

    [Fact]
    public void A_module_for_ceph_mgr_is_never_refused()
    {
        _folder.Write("a/plugin.json", """{"name": "a", "language": "python", "compatibility": "ceph-mgr", "level": "0.6"}""");

        Assert.Null(OutdatedCode.FindRefusal(PluginCatalog.Read(_folder.At("a"))));
    }

    [Theory]
    [InlineData("0.9")]
    [InlineData("\"0.11\"")]
    [InlineData("null")]
    public void Any_other_level_is_an_error_in_the_manifest(string json) =>
        Assert.Contains("level: must be \"0.9\", with the quotes", Read($"\"level\": {json}").Problem, StringComparison.Ordinal);

    [Theory]
    [InlineData("0.5", true)]
    [InlineData("0.6", true)]
    [InlineData("0.7", false)]
    [InlineData("0.10", false)]
    public void An_assembly_of_SDK_0_6_or_earlier_is_refused_whatever_its_manifest_names(string sdk, bool isRefused)
    {
        File.WriteAllBytes(_folder.Write("a/a.dll", ""), BuildAssembly(sdk));

        var refusal = OutdatedCode.FindRefusal(Read(""" "level": "0.9" """));

        Assert.Equal(isRefused ? $"it was built with the SDK of mgrp {sdk}" : null, refusal?.Split(',')[0]);
    }

    [Fact]
    public void A_damaged_assembly_does_not_stop_the_scan()
    {
        var path = _folder.Write("a/a.dll", "");
        var intact = BuildAssembly("0.7");
        Read("");
        for (var index = 0; index < intact.Length; index++)
        {
            File.WriteAllBytes(path, [.. intact[..index], 0xFF, .. intact[(index + 1)..]]);

            Assert.Null(PluginCatalog.Read(_folder.At("a")).Problem);
        }
    }

    [Theory]
    [InlineData("0.9", "0.9.0")]
    [InlineData("0.10", "0.10.0")]
    public void A_package_records_the_SDK_of_its_assembly(string sdk, string expected)
    {
        var path = _folder.Write("a/a.dll", "");
        File.WriteAllBytes(path, BuildAssembly(sdk));

        Assert.Equal(expected, NeededSdk.Of(path));
    }

    [Fact]
    public void A_module_for_a_later_SDK_is_refused()
    {
        var own = Version.Parse(PluginRequirements.ProductVersion);
        var later = new Version(own.Major, own.Minor, own.Build + 1);

        Assert.Null(Read(""" "sdk_version": "0.9.0" """).Problem);
        Assert.Null(Read($""" "sdk_version": "{own}" """).Problem);
        Assert.Contains($"SDK of mgrp {later}, but this is mgrp {own}", Read($""" "sdk_version": "{later}" """).Problem);
        Assert.Contains("sdk_version: must be a version", Read(""" "sdk_version": 0.10 """).Problem);
    }

    /// <summary>An assembly that only refers to a version of the SDK.</summary>
    internal static byte[] BuildAssembly(string sdk)
    {
        var metadata = new MetadataBuilder();
        metadata.AddModule(0, metadata.GetOrAddString("a.dll"), default, default, default);
        metadata.AddAssemblyReference(
            metadata.GetOrAddString("MgrPlatform.PluginSdk"), Version.Parse($"{sdk}.0.0"), default, default, default, default);
        var image = new BlobBuilder();
        new ManagedPEBuilder(PEHeaderBuilder.CreateLibraryHeader(), new MetadataRootBuilder(metadata), new BlobBuilder()).Serialize(image);
        return image.ToArray();
    }

    private Plugin Read(string fields)
    {
        _folder.Write("a/plugin.json", $$"""{"name": "a", "language": "dotnet", {{fields}} }""");
        return PluginCatalog.Read(_folder.At("a"));
    }
}
