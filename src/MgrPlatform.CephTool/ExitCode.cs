namespace MgrPlatform.CephTool;

/// <summary>The exit codes of <c>mgrp</c>. As in Ceph's CLI, <c>mgrp ceph</c> exits with a failed command's errno instead.</summary>
public static class ExitCode
{
    public const int Success = 0;

    /// <summary>The command ran and failed, for example because a plugin has a fault or a cluster does not start.</summary>
    public const int Failure = 1;

    /// <summary>The command line is invalid.</summary>
    public const int Usage = 2;

    /// <summary>Interrupted by Ctrl-C. By shell convention, this is 128 plus the number of SIGINT.</summary>
    public const int Interrupted = 130;
}
