-- No foreign keys, as on Daybook. Writers lock rows in one order, and each of the two STABLE readers sees one snapshot.
create table warehouse (w int, name text, address text, tax int, ytd bigint) with (fillfactor = 10);
create table district (w int, d int, name text, address text, tax int, ytd bigint, next_order int) with (fillfactor = 10);
create table item (i int, name text, price int, data text);
create table stock (w int, i int, quantity int, ytd int, orders int, remote_orders int, infos text, data text) with (fillfactor = 85);
create table customer (w int, d int, c int, first text, last text, address text, bad_credit bool, discount int,
  balance bigint, ytd bigint, payments int, deliveries int, data text) with (fillfactor = 80);
create table history (w int, d int, cw int, cd int, c int, amount int, at timestamptz, note text);
create table orders (w int, d int, o int, c int, lines int, carrier int, at timestamptz) with (fillfactor = 90);
create table new_order (w int, d int, o int);
create table line (w int, d int, o int, n int, supplier int, i int, quantity int, amount int, delivered_at timestamptz,
      info text) with (fillfactor = 80);
-- after loading
alter table warehouse add primary key (w);
alter table district add primary key (w, d);
alter table item add primary key (i);
alter table stock add primary key (w, i);
alter table customer add primary key (w, d, c);
alter table orders add primary key (w, d, o);
alter table new_order add primary key (w, d, o);
alter table line add primary key (w, d, o, n);
create index on customer (w, d, last, first) include (c);
create index on orders (c, w, d, o);

create function place_order(_w int, _d int, _c int, _suppliers int[], _items int[], _quantities int[]) returns text language plpgsql as $$
declare buyer record; got record; _o int; _tax int; amounts int[]; _infos text[]; total bigint := 0; reply text := '';
begin
  select last, discount, tax into strict buyer from customer join warehouse using (w) where w = _w and d = _d and c = _c;
  for k in 1 .. cardinality(_items) loop
    update stock s set quantity = quantity - _quantities[k] + case when quantity - _quantities[k] < 10 then 91 else 0 end,
        ytd = ytd + _quantities[k], orders = orders + 1, remote_orders = remote_orders + (w <> _w)::int
      from item where item.i = _items[k] and w = _suppliers[k] and s.i = _items[k]
      returning name, price, quantity, substr(infos, 24 * _d - 23, 24) as info,
      item.data like '%ORIGINAL%' and s.data like '%ORIGINAL%' as brand into got;
    if not found then raise no_data_found; end if;
    amounts[k] := got.price * _quantities[k]; _infos[k] := got.info; total := total + amounts[k];
    reply := concat(reply, '|', got.name, ' ', got.price, ' ', got.quantity, case when got.brand then ' B' else ' G' end);
  end loop;
  update district set next_order = next_order + 1 where w = _w and d = _d returning next_order - 1, tax into _o, _tax;
  insert into orders values (_w, _d, _o, _c, cardinality(_items), null, now());
  insert into new_order values (_w, _d, _o);
  insert into line select _w, _d, _o, n, _suppliers[n], _items[n], _quantities[n], amounts[n], null,
      _infos[n] from generate_subscripts(_items, 1) n;
  return concat(_o, ' ', buyer.last, ' ', total * (10000 - buyer.discount) * (10000 + buyer.tax + _tax) / 100000000, reply);
end $$;

create function by_name(_w int, _d int, _last text) returns int language plpgsql stable as $$
declare numbers int[] := array(select c from customer where w = _w and d = _d and last = _last order by first);
begin return numbers[(cardinality(numbers) + 1) / 2]; end $$;

create function pay(_w int, _d int, _cw int, _cd int, _c int, _last text, _amount int) returns text language plpgsql as $$
declare payer text; dis record; house record;
begin
  if _c = 0 then _c := by_name(_cw, _cd, _last); end if;
  update customer set balance = balance - _amount, ytd = ytd + _amount, payments = payments + 1,
      data = case when bad_credit then left(format('%s:%s:%s %s:%s %s %s', w, d, c, _w, _d, _amount, data), 500) else data end
    where w = _cw and d = _cd and c = _c
    returning concat_ws(' ', c, first, last, address, balance, case when bad_credit then left(data, 200) else '' end) into strict payer;
  update district set ytd = ytd + _amount where w = _w and d = _d returning name, address into dis;
  update warehouse set ytd = ytd + _amount where w = _w returning name, address into house;
  insert into history values (_w, _d, _cw, _cd, _c, _amount, now(), house.name || '    ' || dis.name);
  return concat_ws(' ', house.address, dis.address, payer);
end $$;

create function order_status(_w int, _d int, _c int, _last text) returns text language plpgsql stable as $$
declare latest record;
begin
  if _c = 0 then _c := by_name(_w, _d, _last); end if;
  select o, carrier into strict latest from orders where w = _w and d = _d and c = _c order by o desc limit 1;
  return concat((select concat_ws(' ', c, first, last, balance) from customer where w = _w and d = _d and c = _c), ' ', latest.o, ' ',
      latest.carrier,
    (select string_agg('|' || concat_ws(' ', supplier, i, quantity, amount), '' order by n) from line
      where w = _w and d = _d and o = latest.o));
end $$;

create function deliver(_w int, _carrier int) returns int[] language plpgsql as $$
declare _o int; _c int; done int[] := '{}';
begin
  for _d in 1 .. 10 loop
    delete from new_order where w = _w and d = _d and o = (select o from new_order
      where w = _w and d = _d order by o limit 1 for update) returning o into _o;
    continue when not found;
    update orders set carrier = _carrier where w = _w and d = _d and o = _o returning c into _c;
    with sent as (update line set delivered_at = now() where w = _w and d = _d and o = _o returning amount)
      update customer set balance = balance + (select sum(amount) from sent), deliveries = deliveries + 1
      where w = _w and d = _d and c = _c;
    done := done || _o;
  end loop;
  return done;
end $$;

create function stock_level(_w int, _d int, _threshold int) returns int language plpgsql stable as $$
declare _next int := (select next_order from district where w = _w and d = _d);
begin
  return (select count(*) from stock where w = _w and quantity < _threshold
    and i = any (array(select i from line where w = _w and d = _d and o >= _next - 20 and o < _next)));
end $$;
