using System.Reflection;
using System.Reflection.Metadata;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Finds the handlers and options of a .NET module that are in a place where the SDK does not look for them.</summary>
internal sealed class MisplacedAttributes
{
    private const string MvcSetup = "Microsoft.Extensions.DependencyInjection.Mvc";

    private readonly ModuleMetadata _metadata;
    private readonly MetadataReader _reader;

    // Each entry is a class, followed by its base classes.
    private readonly List<List<EntityHandle>> _modules;
    private readonly List<List<EntityHandle>> _optionOwners;
    private readonly bool _hostsControllers;

    public MisplacedAttributes(ModuleMetadata metadata)
    {
        _metadata = metadata;
        _reader = metadata.Reader;

        // A base class in a library may derive from MgrModule, so any foreign one counts.
        var classes = _reader.TypeDefinitions.Where(IsPublicAndConcrete).Select(type => metadata.WithBaseTypes(type));
        _modules = [.. classes.Where(chain => metadata.IsForeign(chain[^1]))];
        _optionOwners = [.. _modules, .. metadata.TypeArgumentsOf("AddModuleOptions").Select(metadata.WithBaseTypes)];
        _hostsControllers = metadata.References.Any(static name => name.StartsWith(MvcSetup, StringComparison.Ordinal));
    }

    /// <returns>A message for each. Without a module class there are none, because they would hide that cause.</returns>
    public IEnumerable<string> Find() =>
        _modules is [] ? [] : _reader.TypeDefinitions.SelectMany(type => FindHandlers(type).Concat(FindOptions(type)));

    private static bool IsOfSdk(string attribute) => attribute.StartsWith(ModuleMetadata.SdkPrefix, StringComparison.Ordinal);

    private static bool IsPrivate(MethodDefinition method) =>
        (method.Attributes & MethodAttributes.MemberAccessMask) == MethodAttributes.Private;

    private static string? FindProblem(List<List<EntityHandle>> owners, EntityHandle type, bool isPrivate, string remedy)
    {
        if (!owners.Exists(chain => chain.Contains(type)))
        {
            return $"outside the module's class; {remedy}";
        }

        return isPrivate && !owners.Exists(chain => chain[0] == type) ? "on a private member of a base class; make it protected" : null;
    }

    private bool IsPublicAndConcrete(TypeDefinitionHandle type) =>
        (_reader.GetTypeDefinition(type).Attributes & (TypeAttributes.VisibilityMask | TypeAttributes.Abstract))
            is TypeAttributes.Public or TypeAttributes.NestedPublic;

    private IEnumerable<string> FindHandlers(EntityHandle type)
    {
        foreach (var method in _metadata.DefinitionOf(type).GetMethods().Select(_reader.GetMethodDefinition))
        {
            foreach (var attribute in _metadata.NamesOf(method.GetCustomAttributes()))
            {
                if (IsOfSdk(attribute) && FindProblem(_modules, type, IsPrivate(method), "move the method there") is { } problem)
                {
                    yield return Describe(type, method.Name, attribute, problem);
                }
                else if (!_hostsControllers && attribute.StartsWith("Microsoft.AspNetCore.Mvc.Http", StringComparison.Ordinal))
                {
                    yield return Describe(type, method.Name, attribute, "in a module; use [ModuleRoute] in the module's class");
                }
            }
        }
    }

    private IEnumerable<string> FindOptions(EntityHandle type)
    {
        const string Remedy = "move the property there, or register its class with AddModuleOptions";
        if (_optionOwners.Exists(static chain => chain[0].IsNil))
        {
            yield break; // A generic method calls AddModuleOptions, so any class may have options.
        }

        foreach (var property in _metadata.DefinitionOf(type).GetProperties().Select(_reader.GetPropertyDefinition))
        {
            if (_metadata.NamesOf(property.GetCustomAttributes()).FirstOrDefault(IsOfSdk) is not { } attribute
                || property.GetAccessors().Getter.IsNil)
            {
                continue;
            }

            var getter = _reader.GetMethodDefinition(property.GetAccessors().Getter);
            var problem = getter.Attributes.HasFlag(MethodAttributes.Static)
                ? "on a static property; remove 'static'"
                : FindProblem(_optionOwners, type, IsPrivate(getter), Remedy);
            if (problem is not null)
            {
                yield return Describe(type, property.Name, attribute, problem);
            }
        }
    }

    private string Describe(EntityHandle type, StringHandle member, string attribute, string problem) =>
        $"{_metadata.NameOf(type, member)} has {attribute.Split('.')[^1]}, which is ignored {problem}.";
}
