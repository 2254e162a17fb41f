using System.Diagnostics;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestPipelineStartup(typeof(MgrPlatform.Tests.AdapterHandshake))]

namespace MgrPlatform.Tests;

/// <summary>
/// Keeps a test process alive until xunit's VSTest adapter has read all results. If the process exits more than 60 s after the last
/// message that the adapter has read, the adapter discards the rest and reports "Test process crashed with exit code 0". That happens
/// on a busy machine when the last test is a long one.
/// </summary>
internal sealed class AdapterHandshake : ITestPipelineStartup
{
    private static readonly TimeSpan ShortRun = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private readonly Stopwatch _run = Stopwatch.StartNew();

    public ValueTask StartAsync(IMessageSink diagnosticMessageSink) => default;

    public async ValueTask StopAsync()
    {
        if (_run.Elapsed > ShortRun && Console.IsInputRedirected)
        {
            // The adapter writes one byte to standard input when it has read the final message.
            Task read = Task.Run(static () => Console.OpenStandardInput().ReadByte());
            await read.WaitAsync(MaxWait).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
