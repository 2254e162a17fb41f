namespace MgrPlatform.Modules.Features.Actions;

/// <summary>The keys with which a module's librados can authenticate.</summary>
internal enum RadosKey
{
    /// <summary>The module's own key that can only read.</summary>
    Reader,

    /// <summary>The module's own key for the pools and paths that the operator has chosen.</summary>
    Writer,

    /// <summary>The key of the manager, the sidecar or <c>mgrp run</c>.</summary>
    Host,
}
