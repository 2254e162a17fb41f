namespace MgrPlatform.Architecture.Tests;

/// <summary>House rules that a machine can keep.</summary>
public sealed class TidyTests
{
    private const int MaxFileLines = 500;
    private const int MaxLineLength = 140;
    private static readonly string[] CatchAllNames = ["Utils", "Helpers", "Common", "Misc", "Shared", "Core"];

    private static IEnumerable<string> Sources =>
        ((string[])["src", "plugin-sdk", "plugins", "tests"]).SelectMany(folder => Repository.Files(folder, "*.cs"));

    [Fact]
    public void No_file_is_longer_than_five_hundred_lines() =>
        Assert.Empty(Sources
            .Concat(Repository.Files("plugin-sdk", "*.js"))
            .Concat(Repository.Files("plugins", "*.js"))
            .Concat(Repository.Files("plugins", "*.py"))
            .Select(path => (path, lines: Repository.Read(path).Count(character => character == '\n')))
            .Where(file => file.lines > MaxFileLines)
            .Select(file => $"{file.path}: {file.lines} lines"));

    /// <summary>The parts of a type are <c>Type.cs</c> and <c>Type.Part.cs</c>; <c>Type.Log.cs</c> holds a type of its own.</summary>
    [Fact]
    public void No_type_is_longer_than_five_hundred_lines_in_all_its_files() =>
        Assert.Empty(Sources.Where(path => !path.EndsWith(".Log.cs", StringComparison.Ordinal))
            .GroupBy(path => Path.Combine(Path.GetDirectoryName(path)!, Path.GetFileName(path).Split('.')[0]))
            .Select(type => (type.Key, lines: type.Sum(path => Repository.Read(path).Split('\n').SkipWhile(line => line != "{").Count())))
            .Where(type => type.lines > MaxFileLines)
            .Select(type => $"{type.Key}: {type.lines} lines"));

    [Fact]
    public void No_line_of_code_is_longer_than_140_columns() => Assert.Empty(Sources.SelectMany(LongLines));

    [Fact]
    public void No_folder_has_a_catch_all_name() =>
        Assert.Empty(Sources.SelectMany(path => path.Split('/')[..^1]).Where(CatchAllNames.Contains).Distinct());

    [Theory]
    [InlineData("plugin-sdk/javascript/package.json")]
    [InlineData("plugin-sdk/python/mgrp_runtime/__init__.py")]
    public void Each_SDK_has_the_product_version(string file) => Assert.Contains(
        $"\"{typeof(TidyTests).Assembly.GetName().Version!.ToString(3)}\"", Repository.Read(file), StringComparison.Ordinal);

    [Fact]
    public void Tests_do_not_sleep() =>
        Assert.Empty(Repository.Files("tests", "*.cs")
            .Where(path => !path.Contains("Architecture", StringComparison.Ordinal)
                && !path.Contains("Benchmarks", StringComparison.Ordinal))
            .Where(path => Repository.Read(path).Contains("Thread.Sleep(", StringComparison.Ordinal)));

    [Fact]
    public void Every_unit_test_project_is_named_after_a_product_project()
    {
        string[] whole =
        [
            "MgrPlatform.Architecture.Tests", "MgrPlatform.Conformance.Tests", "MgrPlatform.Integration.Tests", "MgrPlatform.Interop.Tests",
            "MgrPlatform.Simulation.Tests",
        ];
        var rooms = Repository.Files("src", "*.csproj").Concat(Repository.Files("plugin-sdk", "*.csproj"))
            .Select(Path.GetFileNameWithoutExtension).ToHashSet();
        foreach (var plugin in Repository.Files("plugins", "plugin.json").Select(path => path.Split('/')[1]))
        {
            rooms.Add($"MgrPlatform.Plugins.{char.ToUpperInvariant(plugin[0])}{plugin[1..]}");
        }

        Assert.Empty(Repository.Files("tests", "*.Tests.csproj").Select(path => Path.GetFileNameWithoutExtension(path))
            .Where(name => !whole.Contains(name) && !rooms.Contains(name[..^".Tests".Length])));
    }

    [Fact]
    public void Every_plugin_has_a_manifest_a_readme_and_tests() =>
        Assert.Empty(Directory.GetDirectories(Path.Combine(Repository.Root, "plugins")).SelectMany(folder =>
            Missing(folder, "plugin.json").Concat(Missing(folder, "README.md")).Concat(MissingTests(Path.GetFileName(folder)))));

    [Fact]
    public void Only_Wire_and_the_listed_exceptions_use_BinaryPrimitives() =>
        Assert.Empty(Repository.Files("src", "*.cs")
            .Where(path => !path.StartsWith("src/MgrPlatform.Wire/", StringComparison.Ordinal))
            .Where(path => Repository.Read(path).Contains("BinaryPrimitives", StringComparison.Ordinal))
            .Where(path => !ExcusedByteOrder.Any(excused => path.StartsWith(excused, StringComparison.Ordinal))));

    /// <summary>The length prefix of Ceph's admin socket and the files of time zones are not part of Ceph's protocol.</summary>
    private static readonly string[] ExcusedByteOrder =
        ["src/MgrPlatform.Commands/AdminSocket/", "src/MgrPlatform.Modules/Features/Schedules/ZoneOffsets.cs"];

    // What stands in a raw string is text: to break it would change it.
    private static IEnumerable<string> LongLines(string path)
    {
        var isText = false;
        var number = 0;
        foreach (var line in Repository.Read(path).Split('\n'))
        {
            number++;
            var marks = line.Split("\"\"\"").Length - 1;
            if (line.Length > MaxLineLength && !isText && marks == 0)
            {
                yield return $"{path}:{number}: {line.Length} columns";
            }

            isText ^= marks % 2 == 1;
        }
    }

    /// <summary>A .NET plugin has a test project in the solution. The others keep their tests in their own folder.</summary>
    private static IEnumerable<string> MissingTests(string plugin)
    {
        var project = $"MgrPlatform.Plugins.{char.ToUpperInvariant(plugin[0])}{plugin[1..]}.Tests";
        var tests = Repository.Read("MgrPlatform.sln").Contains($"{project}.csproj", StringComparison.Ordinal)
            ? Repository.Files($"tests/{project}", "*Tests.cs")
            : Repository.Files($"plugins/{plugin}", "test_*.py").Concat(Repository.Files($"plugins/{plugin}", "*.test.mjs"));
        return tests.Any() ? [] : [$"plugins/{plugin} has no tests"];
    }

    private static IEnumerable<string> Missing(string folder, string file) =>
        File.Exists(Path.Combine(folder, file)) ? [] : [Path.Combine(folder, file)];
}
