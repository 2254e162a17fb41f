using System.Reflection;
using MgrPlatform.Interop.Tests.Clusters;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestFramework(typeof(InOrderFramework))]

namespace MgrPlatform.Interop.Tests.Clusters;

/// <summary>
/// Begins the collections in the order of <see cref="LongestFirst"/>. xunit itself hands them all to the thread pool, where they race for
/// their places in the line: one whose thread is held up for a moment begins last, and the run then waits minutes for it alone.
/// </summary>
public sealed class InOrderFramework : XunitTestFramework
{
    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly) =>
        new Executor(new XunitTestAssembly(assembly, configFilePath: null, assemblyName: null));

    private sealed class Executor(IXunitTestAssembly assembly) : XunitTestFrameworkExecutor(assembly)
    {
        public override async ValueTask RunTestCases(
            IReadOnlyCollection<IXunitTestCase> testCases,
            IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions,
            CancellationToken cancellationToken) =>
            await new Runner().Run(TestAssembly, testCases, executionMessageSink, executionOptions, cancellationToken);
    }

    private sealed class Runner : XunitTestAssemblyRunner
    {
        protected override async ValueTask<RunSummary> RunTestCollections(XunitTestAssemblyRunnerContext ctxt, Exception? exception)
        {
            if (exception is not null || ctxt.ParallelMode == ParallelMode.None)
            {
                return await base.RunTestCollections(ctxt, exception);
            }

            var summary = new RunSummary();
            var gate = new Lock();
            var kinds = OrderTestCollections(ctxt).ToLookup(static next => next.Collection.DisableParallelization);
            foreach (var alone in (bool[])[false, true])
            {
                await Parallel.ForEachAsync(
                    kinds[alone].TakeWhile(_ => !ctxt.CancellationTokenSource.IsCancellationRequested),
                    new ParallelOptions { MaxDegreeOfParallelism = alone ? 1 : ctxt.MaxParallelThreads },
                    async (next, _) =>
                    {
                        var ran = await RunTestCollection(ctxt, next.Collection, next.TestCases);
                        lock (gate)
                        {
                            summary.Aggregate(ran);
                        }
                    });
            }

            return summary;
        }
    }
}
