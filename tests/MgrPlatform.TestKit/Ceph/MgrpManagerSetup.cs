namespace MgrPlatform.TestKit.Ceph;

/// <summary>The files of an mgrp manager in a <see cref="RealCluster"/>, and the arguments that start it.</summary>
public sealed record MgrpManagerSetup(string Name, string Conf, string Folder)
{
    public string Keyring => Path.Combine(Folder, "keyring");

    public IReadOnlyList<string> Arguments =>
        ["mgr", "run", "--id", Name, "-c", Conf, "-k", Keyring, "--state", Path.Combine(Folder, "state")];
}
