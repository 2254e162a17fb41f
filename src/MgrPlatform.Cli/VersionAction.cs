using System.CommandLine;
using System.CommandLine.Invocation;

namespace MgrPlatform.Cli;

/// <summary>Prints version and commit, as <c>mgrp ceph --version</c> does.</summary>
internal sealed class VersionAction : SynchronousCommandLineAction
{
    public override int Invoke(ParseResult parseResult)
    {
        parseResult.InvocationConfiguration.Output.WriteLine(Product.VersionLine);
        return ExitCode.Success;
    }
}
