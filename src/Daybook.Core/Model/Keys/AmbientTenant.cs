namespace Daybook.Core.Model;

/// <summary>
/// The scope in which the calling code uses one book. Requests, commands and reactions enter it, and it flows with the execution context,
/// so the book's services find it however they were injected or wrapped.
/// </summary>
internal sealed class AmbientTenant
{
    private static readonly AsyncLocal<Entry?> s_innermost = new();

    /// <summary>The scope that was entered last, for whichever book; none if it has ended.</summary>
    public static TenantScope Innermost => s_innermost.Value is { HasEnded: false } entry ? entry.Scope : default;

    /// <summary>Whether the caller has entered or inherited a scope of any book.</summary>
    public static bool IsAnyEntered => s_innermost.Value is not null;

    /// <summary>Whether the application has declared tenants, so that each call for data must choose a tenant or none.</summary>
    public bool IsRequired { get; set; }

    /// <summary>The scope of an administrative call, which is about the whole book unless it is in a tenant's scope.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the caller has outlived its tenant's scope.</exception>
    public TenantScope Scope => Find()?.Scope ?? default;

    /// <summary>The scope of a call that reads or writes the application's data.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the caller has outlived its tenant's scope, or must
    /// choose one and has not.</exception>
    public TenantScope DataScope
    {
        get
        {
            var entry = Find();
            var scope = entry?.Scope ?? default;
            return !IsRequired || !scope.IsNone || entry is { IsChosen: true } ? scope : throw new DaybookException(
                ErrorCode.InvalidArgument,
                "This application separates tenants, but the calling code has no tenant. Map an endpoint on the group of " +
                "MapDaybook(..., options => options.SeparateTenants(...)). In a job or subscriber, make the call inside " +
                "'using (book.EnterTenant(name))'. To read all tenants, or use data of no tenant, make it inside " +
                "'using (book.LeaveTenant())'.");
        }
    }

    /// <summary>The scope that is in force; null if none was entered, or it has ended.</summary>
    public TenantScope? Active => Find() is { HasEnded: false } entry ? entry.Scope : null;

    /// <summary>Begins the engine's own work, which must not inherit the scope of whoever happened to start it. It holds until the calling
    /// async method returns.</summary>
    public void LeaveAll()
    {
        if (IsRequired)
            s_innermost.Value = new Entry(this, null, default, null);
        else if (s_innermost.Value is not null)
            s_innermost.Value = null;
    }

    /// <summary>Holds for the calling method and all that it starts, until the result is disposed.</summary>
    public IDisposable Enter(TenantScope scope) => s_innermost.Value = new Entry(this, s_innermost.Value, scope, null);

    /// <summary>The same for a scope that is not known yet.</summary>
    /// <param name="find">Is called at each use, outside any scope, so it may use the book itself.</param>
    public IDisposable Enter(Func<TenantScope> find) => s_innermost.Value = new Entry(this, s_innermost.Value, default, find);

    /// <summary>Guards an operation that cannot be limited to a tenant.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the caller is in a tenant's scope.</exception>
    public void RequireNone()
    {
        if (!Scope.IsNone)
            throw new DaybookException(ErrorCode.InvalidArgument,
                "This operation affects all tenants, but the calling code runs in one tenant's scope. If that is intended, make the call " +
                "inside 'using (book.LeaveTenant())'.");
    }

    /// <summary>The same for a call that reads the data of all tenants.</summary>
    /// <exception cref="DaybookException">As for <see cref="RequireNone"/> and <see cref="DataScope"/>.</exception>
    public void RequireAllData()
    {
        if (!DataScope.IsNone)
            RequireNone();
    }

    private Entry? Find()
    {
        var entry = s_innermost.Value;
        while (entry is not null && entry.Owner != this)
            entry = entry.Outer;
        return entry;
    }

    private sealed class Entry(AmbientTenant owner, Entry? previous, TenantScope scope, Func<TenantScope>? find) : IDisposable
    {
        private readonly bool _mayHaveTenant = find is not null || !scope.IsNone;
        private readonly TenantScope _scope = scope;
        private Func<TenantScope>? _find = find;
        private Entry? _previous = previous;
        private volatile bool _hasEnded;

        public AmbientTenant Owner { get; } = owner;

        /// <summary>Where the search for another book's scope continues.</summary>
        public Entry? Outer { get; } = previous?.Owner == owner ? previous.Outer : previous;

        public bool HasEnded => _hasEnded;

        /// <summary>False for the scope of a request, which may have no tenant because none was found.</summary>
        public bool IsChosen { get; } = find is null;

        /// <summary>Work that outlives its scope may be a shared loop that one tenant's request happened to start. Keeping the tenant
        /// would misdirect the work of others, and dropping it would serve all tenants, so it fails.</summary>
        public TenantScope Scope
        {
            get
            {
                var found = Volatile.Read(ref _find) is { } lookUp ? Outside(lookUp) : _scope;
                return !_hasEnded || !_mayHaveTenant ? found : throw new DaybookException(ErrorCode.InvalidArgument,
                    "This code was started by a tenant's request, command or reaction, which has ended. Choose its scope explicitly, " +
                    "with ForTenant, EnterTenant or LeaveTenant; see docs/build/tenants.md.");
            }
        }

        public void Dispose()
        {
            _hasEnded = true;
            if (s_innermost.Value == this)
                s_innermost.Value = _previous;
            (_find, _previous) = (null, null);
        }

        private TenantScope Outside(Func<TenantScope> lookUp)
        {
            var entered = s_innermost.Value;
            s_innermost.Value = new Entry(Owner, null, default, null);
            try
            {
                return lookUp();
            }
            finally
            {
                s_innermost.Value = entered;
            }
        }
    }
}
