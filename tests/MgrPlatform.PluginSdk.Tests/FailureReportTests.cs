using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class FailureReportTests
{
    [Fact]
    public async Task The_end_of_serve_is_reported_if_its_exception_cannot_be_described()
    {
        await using var host = await FakeModuleHost.StartAsync<Failing>();

        await host.UntilAsync(static it => it.ServeEnded);

        Assert.Equal(nameof(UnprintableException), host.ServeError);
    }

    private sealed class Failing : MgrModule
    {
        protected override Task ServeAsync(CancellationToken cancellationToken) => throw new UnprintableException();
    }

    private sealed class UnprintableException : Exception
    {
        public override string Message => throw new InvalidOperationException();
    }
}
