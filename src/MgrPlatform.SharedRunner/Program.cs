using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.ExceptionServices;
using MgrPlatform.Script;
using MgrPlatform.SharedRunner;

using var control = new ControlChannel();
File.WriteAllText("/proc/self/comm", "mgrp-shared"); // Also when dotnet has started it.
Console.SetOut(new TenantWriter(1, Console.Error));
Console.SetError(new TenantWriter(2, Console.Error));
ExceptionHandling.SetUnhandledExceptionHandler(Tenant.EndForUnhandled);
_ = IdleCollector.RunAsync();

ConcurrentDictionary<long, Tenant> tenants = [];
while (control.Read() is { } order)
{
    var id = order.GetProperty("id").GetInt64();
    if (order.TryGetProperty("language", out _))
    {
        (tenants[id] = new Tenant(id, control, () => tenants.TryRemove(id, out _))).Start(order);
    }
    else
    {
        tenants.GetValueOrDefault(id)?.End();
    }
}

// The manager has gone. An orderly exit would wait for Python's lock and for the modules' threads.
Process.GetCurrentProcess().Kill();
