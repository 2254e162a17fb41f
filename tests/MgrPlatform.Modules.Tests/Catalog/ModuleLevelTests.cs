using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Storage;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class ModuleLevelTests : IDisposable
{
    private const string Converter = "System.Text.Json.Serialization.JsonConverterAttribute";
    private const string Range = "System.ComponentModel.DataAnnotations.RangeAttribute";

    private readonly PluginFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", "0.6", true)]
    [InlineData(""" "level": "0.6", "requires": {"mgrp": ">=0.7"} """, "0.6", false)]
    [InlineData(""" "$schema": "urn:mgrp:level:0.7" """, "0.7", false)]
    [InlineData(""" "$schema": 7, "requires": {"mgrp": ">=0.3, <0.9, !=0.7"} """, "0.6", true)]
    [InlineData(""" "requires": {"mgrp": "<2, >0.6"} """, "0.7", false)]
    [InlineData(""" "requires": {"mgrp": ">=0.10"} """, "0.7", false)]
    [InlineData(""" "requires": {"mgrp": ">=0.12"} """, "0.7", false)]
    [InlineData(""" "requires": {"mgrp": ">=0.1, <0.10"} """, "0.6", true)]
    public void The_manifest_gives_the_level(string fields, string expected, bool isAssumed)
    {
        var level = Read(fields).Level;

        Assert.Equal((expected, isAssumed), (level.Name, level.IsAssumed));
    }

    [Theory]
    [InlineData("0.6", PluginLanguage.Python, "$schema", "urn:mgrp:level:0.6")]
    [InlineData("0.8", PluginLanguage.JavaScript, "$schema", "urn:mgrp:level:0.7")]
    [InlineData("0.6", PluginLanguage.DotNet, "level", "0.6")]
    [InlineData("0.8", PluginLanguage.DotNet, "level", "0.8")]
    public void A_package_needs_no_later_level_than_its_rules_do(string level, PluginLanguage language, string field, string value) =>
        Assert.Equal((field, value), new ModuleLevel(level, "", false).PackedField(language, language == PluginLanguage.DotNet));

    [Theory]
    [InlineData("0.7", ", with the quotes")]
    [InlineData("null", ", with the quotes")]
    [InlineData("\"0.7.0\"", "$")]
    [InlineData("\"latest\"", "$")]
    [InlineData("\"0.1\"", "$")]
    [InlineData("\"0.10\"", "; either \"0.10\" needs a newer mgrp, or that release added no level")]
    [InlineData("\"99.0\"", "; either \"99.0\" needs a newer mgrp")]
    public void An_unknown_level_is_refused(string json, string hint) =>
        Assert.Matches($"level: must be one of the strings [0-9., \"]+{hint}", Read($"\"level\": {json}").Problem);

    [Theory]
    [InlineData("0.2", "0.6", false)]
    [InlineData("0.6", "0.6", false, Converter)]
    [InlineData("0.7", "0.7", false, Converter, "System.Text.Json.JsonSerializer")]
    [InlineData("0.8", "0.6", false)]
    [InlineData("0.10", "0.6", false)]
    [InlineData("0.8", "0.6", true, "System.DateOnly")]
    [InlineData("0.8", "0.7", true, Converter)]
    [InlineData("0.8", "0.6", true, Converter, "System.Text.Json.JsonSerializer")]
    [InlineData("0.8", "0.7", true, Range, "System.Text.Json.JsonSerializer")]
    [InlineData("0.8", "0.6", true, Range, "System.ComponentModel.DataAnnotations.Validator")]
    public void An_assembly_gives_the_level_or_a_warning(string sdk, string expected, bool warns, params string[] types)
    {
        var path = _folder.Write("a/a.dll", "");
        File.WriteAllBytes(path, BuildAssembly(sdk, types));

        var level = Read("").Level;

        Assert.Equal((expected, warns), (level.Name, LevelAdvice.FindConflict(level, LevelAdvice.FindInAssembly(path)) is not null));
    }

    [Theory]
    [InlineData("", "0.8", "0.6", "0.6", Range)]
    [InlineData("", "0.8", "0.7", "0.7", Converter, "System.Text.Json.JsonSerializer")]
    [InlineData("", "0.8", "0.8", "0.8")]
    [InlineData("", "0.8", "99.0", "0.6")]
    [InlineData("", "0.6", "0.8", "0.6")]
    [InlineData(""" "level": "0.7" """, "0.8", "0.6", "0.7")]
    [InlineData(""" "requires": {"mgrp": ">=0.7"} """, "0.8", "0.6", "0.7")]
    [InlineData(""" "requires": {"mgrp": ">=0.7"} """, "0.8", "0.8", "0.8")]
    public void A_kept_level_outranks_the_code_but_not_the_manifest_or_an_old_SDK(
        string fields, string sdk, string kept, string expected, params string[] types)
    {
        File.WriteAllBytes(_folder.Write("a/a.dll", ""), BuildAssembly(sdk, types));

        Assert.Equal(expected, Read(fields).Keeping(kept).Level.Name);
    }

    [Theory]
    [InlineData("", "0.8", true)]
    [InlineData(""" "$schema": "urn:mgrp:level:0.6" """, "0.8", true)]
    [InlineData(""" "level": "0.6" """, "0.8", false)]
    [InlineData("", "0.6", false)]
    public void Stored_values_are_complete_unless_the_first_level_is_certain(string fields, string sdk, bool areComplete)
    {
        File.WriteAllBytes(_folder.Write("a/a.dll", ""), BuildAssembly(sdk, []));

        var level = Read(fields).Level;

        Assert.Equal(("0.6", areComplete), (level.Name, level.Has(LevelRule.CompleteStoredValues)));
        Assert.Equal(fields.Contains(ModuleLevel.SchemaField, StringComparison.Ordinal), level.KeepsPlainValues);
    }

    [Fact]
    public void A_damaged_assembly_does_not_stop_the_scan()
    {
        var path = _folder.Write("a/a.dll", "");
        var intact = BuildAssembly("0.7", [Converter]);
        for (var index = 0; index < intact.Length; index++)
        {
            File.WriteAllBytes(path, [.. intact[..index], 0xFF, .. intact[(index + 1)..]]);

            Assert.True(ModuleLevel.Of(null, path).Name is "0.6" or "0.7");
        }
    }

    [Theory]
    [InlineData("0.6", "started.json", false)]
    [InlineData("0.6", "lib/part.py", true)]
    [InlineData("0.7", "started.json", true)]
    public void The_level_decides_whether_data_behind_a_link_reloads(string level, string file, bool reloads)
    {
        var folder = Read($"\"level\": \"{level}\"").Folder;
        _folder.Write("spool/first", "");
        Directory.CreateSymbolicLink(_folder.At("a/spool"), _folder.At("spool"));
        var before = PluginCatalog.Read(folder).Stamp;

        _folder.Write($"spool/{file}", "x");

        Assert.Equal(reloads, before != PluginCatalog.Read(folder).Stamp);
        Assert.Equal(level == "0.6", LevelAdvice.FindUnwatchedData(PluginCatalog.Read(folder)).Length > 0);
    }

    [Theory]
    [InlineData("0.7")]
    [InlineData("0.9")]
    public void As_in_mgrp_0_9_linked_data_does_not_reload_a_module_at_a_kept_level(string kept)
    {
        var folder = Read("").Folder;
        _folder.Write("spool/first", "");
        Directory.CreateSymbolicLink(_folder.At("a/spool"), _folder.At("spool"));
        var before = PluginCatalog.Read(folder).Keeping(kept);

        _folder.Write("spool/second", "x");

        Assert.Equal(before.Stamp, PluginCatalog.Read(folder).Keeping(kept).Stamp);
        Assert.NotEmpty(LevelAdvice.FindUnwatchedData(before));
    }

    [Theory]
    [InlineData("0.6", "plain", null, "0.6", Converter)]
    [InlineData("0.7", "attributes", null, "0.7", "System.DateOnly")]
    [InlineData("0.6", null, null, "0.7", Converter)] // It has never run in this cluster.
    [InlineData("0.7", null, null, "0.6", "System.DateOnly")]
    [InlineData("0.8", "plain", null, "0.7", Converter)] // It got its attributes after its first run.
    [InlineData("0.6", "attributes", null, "0.6")]
    [InlineData("0.6", "plain", "0.7", "0.7", Converter)] // mgrp 0.9.0 has run it since.
    public void The_SDK_copy_selects_the_level_only_if_mgrp_0_8_ran_the_module_with_it(
        string copy, string? form, string? kept, string expected, params string[] types)
    {
        File.WriteAllBytes(_folder.Write("a/a.dll", ""), BuildAssembly("0.10", types));
        File.WriteAllBytes(_folder.Write("a/.sdk/testing/MgrPlatform.PluginSdk.Testing.dll", ""), BuildAssembly(copy, []));
        Dictionary<string, string> keys = [];
        if (form is not null)
        {
            keys["mgr/.levels/a"] = $$"""{"format":1,"stored_json":"{{form}}"}""";
        }

        if (kept is not null)
        {
            keys["mgr/.kept-levels/a"] = $$"""{"format":1,"level":"{{kept}}"}""";
        }

        Assert.Equal(expected, KeptLevel.Apply(Read(""), loaded: null, KeySnapshot.Of(keys)).Level.Name);
    }

    [Theory]
    [InlineData("0.9", null)]
    [InlineData("0.10", "0.10.0")]
    public void A_package_records_the_SDK_unless_managers_with_that_SDK_would_refuse_the_field(string sdk, string? expected)
    {
        var path = _folder.Write("a/a.dll", "");
        File.WriteAllBytes(path, BuildAssembly(sdk, []));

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

    /// <summary>An assembly that only refers to a version of the SDK and to some types.</summary>
    private static byte[] BuildAssembly(string sdk, string[] types)
    {
        var metadata = new MetadataBuilder();
        metadata.AddModule(0, metadata.GetOrAddString("a.dll"), default, default, default);
        var reference = metadata.AddAssemblyReference(
            metadata.GetOrAddString("MgrPlatform.PluginSdk"), Version.Parse($"{sdk}.0.0"), default, default, default, default);
        foreach (var type in types)
        {
            var dot = type.LastIndexOf('.');
            metadata.AddTypeReference(reference, metadata.GetOrAddString(type[..dot]), metadata.GetOrAddString(type[(dot + 1)..]));
        }

        var image = new BlobBuilder();
        new ManagedPEBuilder(PEHeaderBuilder.CreateLibraryHeader(), new MetadataRootBuilder(metadata), new BlobBuilder()).Serialize(image);
        return image.ToArray();
    }

    private Plugin Read(string fields)
    {
        _folder.Write("a/plugin.json", $$"""{"name": "a", "language": "dotnet", {{fields}} {{TestManifest.NoLevel}} }""");
        return PluginCatalog.Read(_folder.At("a"));
    }
}
