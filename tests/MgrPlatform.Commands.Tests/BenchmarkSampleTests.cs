using MgrPlatform.Benchmarks.Scale;

namespace MgrPlatform.Commands.Tests;

public sealed class BenchmarkSampleTests
{
    [Fact]
    public void The_scale_benchmark_has_valid_arguments_for_every_read_command()
    {
        var names = ReadCommands.List().ConvertAll(static command => command.Name);

        Assert.Distinct(names);
        Assert.Contains("mon: auth ls", names);
        Assert.Contains("mgr: pg ls-by-osd 7 -f json", names);
        Assert.DoesNotContain("mon: osd pause", names);
        Assert.DoesNotContain("tell mon: quorum exit", names);
    }
}
