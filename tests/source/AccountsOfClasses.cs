using System.Runtime.CompilerServices;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.TestKit;

/// <summary>Compiled into each test project that starts processes.</summary>
internal static class AccountsOfClasses
{
    [ModuleInitializer]
    internal static void Open() => ProcessorAccount.RunningClass =
        static () => TestContext.Current.TestClass?.TestClassName ?? TestContext.Current.TestCollection?.TestCollectionDisplayName;
}
