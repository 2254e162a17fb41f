namespace MgrPlatform.Modules.Data.Settings;

/// <summary>The modules of this host that a suggested command can refer to. Any other module is the cluster's.</summary>
internal interface IHintScope
{
    bool HasModule(string name);

    /// <param name="command">With its arguments, and without <c>ceph</c>.</param>
    bool HasCommand(string command);
}
