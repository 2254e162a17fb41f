using System.Globalization;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Options;

/// <summary>Replays the values that were recorded from Ceph against a module in each language, in a real host.</summary>
public sealed class RecordedValueTests
{
    private const string Rejected = "!";

    /// <summary>Ceph ignores the unit of a <c>millisecs</c> value; a module gets the time that was written.</summary>
    private static readonly Dictionary<string, string> Corrected = new() { ["millisecs 200s"] = "200000", ["millisecs 500m"] = "30000000" };

    /// <summary>Ceph rejects these texts, and every SDK accepts them.</summary>
    private static readonly string[] Common = ["bool yes", "bool no", "bool on", "bool off", "uint 18446744073709551615"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Each module, and whether it keeps running with an invalid value.</summary>
    public static IEnumerable<TheoryDataRow<string, bool>> Modules =>
    [
        new("values_py", true),
        new("values_js", true),
        new TheoryDataRow<string, bool>("values_net", false).WithTrait("matrix", "full"), // Its start is a build.
    ];

    [Theory]
    [MemberData(nameof(Modules))]
    public async Task A_module_reads_each_value_as_Ceph_does(string module, bool keepsRunning)
    {
        await using var test = await StartAsync(module);
        Assert.Equal(("10000", "500"), (await ReadAsync(test, "int"), await ReadAsync(test, "millisecs"))); // Stored before it started.

        List<string> differences = [];
        List<string> accepted = [];
        foreach (var row in File.ReadLines(RepositoryFolder.File("tests/assets/configuration/values.tsv")).Skip(1))
        {
            var cells = row.Split('\t');
            var (type, text, key) = (cells[0], cells[1], $"{cells[0]} {cells[1]}");
            var expected = Corrected.GetValueOrDefault(key) ?? cells[2..].FirstOrDefault(static cell => cell != Rejected);
            if (expected is null && !keepsRunning && !Common.Contains(key))
            {
                continue;
            }

            await test.Backend.SetOptionAsync($"mgr/{module}/{type}", text, Token);

            var value = await ReadAsync(test, type);

            if (expected is null && value is not null)
            {
                accepted.Add(key);
            }
            else if (expected is not null && !IsSame(expected, value))
            {
                differences.Add($"{key}: {value ?? "an error"} instead of {expected}");
            }
        }

        Assert.Equal("", string.Join("; ", differences));
        Assert.Equal(Sorted(Common), Sorted(accepted));
    }

    [Fact]
    public async Task A_Python_module_reads_back_the_value_with_a_unit_that_it_has_stored()
    {
        await using var test = await StartAsync("values_py");

        Assert.Equal("2000", (await test.CallAsync("store", ("name", "uint"), ("text", "2K"))).OutputText);
    }

    private static string Sorted(IEnumerable<string> keys) => string.Join('|', keys.Order(StringComparer.Ordinal));

    // Ceph prints six decimals, and JavaScript has only doubles.
    private static bool IsSame(string expected, string? value) => expected == value
        || (double.TryParse(expected, CultureInfo.InvariantCulture, out var number)
            && double.TryParse(value, CultureInfo.InvariantCulture, out var read)
            && Math.Round(read, 6) == number);

    /// <returns>Null if the read has failed because the value is invalid.</returns>
    private static async Task<string?> ReadAsync(TestModuleHost test, string option)
    {
        var result = await test.CallAsync("value", ("name", option));
        if (result.IsSuccess)
        {
            return result.OutputText.Trim('"');
        }

        Assert.Contains($"/{option} has an invalid value", result.Status, StringComparison.Ordinal);
        return null;
    }

    private static async Task<TestModuleHost> StartAsync(string module)
    {
        var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            TestModules.Copy(module, plugins);
            backend.SetOptionAsync($"mgr/{module}/int", "10K", Token);
            backend.SetOptionAsync($"mgr/{module}/millisecs", "500ms", Token);
            backend.Enable(module);
        });
        await test.UntilRunningAsync(module);
        return test;
    }
}
