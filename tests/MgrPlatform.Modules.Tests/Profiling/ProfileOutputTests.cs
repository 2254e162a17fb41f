using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Features.Profiling;
using MgrPlatform.Modules.Runs.Runtimes.Sampling;
using MgrPlatform.Modules.Tests.Lifecycle;

namespace MgrPlatform.Modules.Tests.Profiling;

public sealed class ProfileOutputTests
{
    private const string Recursive = """
        {
          "frames": [{"name": "walk", "file": "/plugins/a/m.py", "line": 3}, {"name": "x;\nhunter2", "file": "/lib/t.py"}],
          "samples": [{"stack": [1], "value": 250000}, {"stack": [0, 0, 1], "value": 750000}]
        }
        """;

    [Fact]
    public void A_table_counts_a_recursive_function_once_and_masks_secrets() => Assert.Equal(
        """
        Sampled 1.00 s of work in 2 s.

        SELF   TOTAL   LOCATION            MAIN CALLER
        75.0%  75.0%   walk (m.py:3)       x; *** (/lib/t.py)
        25.0%  100.0%  x; *** (/lib/t.py)

        """,
        ProfileOutput.Text(Report(Recursive)).OutputText);

    [Fact]
    public void Collapsed_stacks_start_with_the_outermost_call() => Assert.Equal(
        "x, *** (/lib/t.py);walk (m.py:3);walk (m.py:3) 750000\nx, *** (/lib/t.py) 250000\n",
        ProfileOutput.Collapsed(Report(Recursive)).OutputText);

    [Theory]
    [InlineData("[]")]
    [InlineData("""{"frames": [7]}""")]
    [InlineData("""{"samples": [{"stack": [0], "value": 1}]}""")]
    [InlineData("""{"samples": [{"stack": [], "value": 1e30}]}""")]
    [InlineData("""{"samples": [{}, {}, {}]}""")]
    public void An_invalid_result_is_refused(string json) => Assert.Throws<FormatException>(() => Report(json));

    [Fact]
    public async Task A_profile_gets_half_of_what_the_tighter_memory_limit_leaves()
    {
        await using var runner = new FakeRunner();
        long BudgetMib(long cgroupUsedMib) => ProfileRules.MemoryBudget(
            runner, ProfileKind.Memory, "a", 100 << 20, 300, new CgroupMemory(1000 << 20, cgroupUsedMib << 20)) >> 20;

        Assert.Equal((100, 50), (BudgetMib(100), BudgetMib(800)));
        Assert.StartsWith("its cgroup", Assert.Throws<CommandException>(() => BudgetMib(850)).Message, StringComparison.Ordinal);
    }

    private static ProfileReport Report(string json)
    {
        var profile = Profile.Read(
            JsonElement.Parse(json), maxSamples: 2, "/plugins/a", static text => text.Replace("hunter2", "***", StringComparison.Ordinal));
        return new ProfileReport("a", ProfileKind.Cpu, profile) { Elapsed = TimeSpan.FromSeconds(2) };
    }
}
