//! Files of histories with errors of every kind.

mod held;

use test_support::try_all;

const FILES: [&str; 11] = [
    include_str!("../../../../../histories/two-orders.txt"),
    include_str!("../../../../../histories/compare-and-set.txt"),
    include_str!("../../../../../histories/appends-swapped.txt"),
    include_str!("../../files/read-skew.edn"),
    include_str!("../../files/object.edn"),
    include_str!("../../files/jepsen-as-json.json"),
    include_str!("../../files/jepsen.log"),
    r#"{"initial":{"x":0},"version_order":{"x":[0,1,2]}}
{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}
{"session":"B","op":"write","key":"x","value":2,"invoke":0.5,"return":3}
{"session":"A","op":"read","key":"x","value":2,"invoke":2,"return":4}
{"session":"A","op":"read","key":"x","value":1,"invoke":5,"return":6}
"#,
    r#"{"initial":{"lock":"free"}}
{"session":"A","op":"cas","key":"lock","from":"free","to":"held","ok":true,"invoke":0,"return":1}
{"session":"A","op":"cas","key":"lock","from":"held","to":"free","ok":true,"invoke":2,"return":3}
{"session":"B","op":"cas","key":"lock","from":"free","to":"held","ok":true,"invoke":2,"return":5}
{"session":"C","op":"cas","key":"lock","from":"free","to":"held","ok":false,"invoke":6,"return":7}
{"session":"A","op":"cas","key":"lock","from":"free","to":"held","ok":true,"invoke":8,"return":null}
"#,
    "session,op,key,value,invoke,return\nA,write,x,1,0,1\nB,read,x,,2,3\nB,read,y,\"a\"\"b\",4,\n",
    "{:type :invoke, :f :write, :value 1, :process 0}\n{:type :ok, :f :write, :value 1, :process 0}\n{:type :invoke, :f :read, :value nil, :process 1}\n{:type :ok, :f :read, :value 0, :process 1}\n",
];

#[test]
fn whatever_a_file_has_it_is_judged_or_refused() {
    try_all(40_000, |case, random| {
        let mut bytes = FILES[case as usize % FILES.len()].as_bytes().to_vec();
        for _ in 0..random.between(0, 6) {
            let place = random.below(bytes.len() as u32) as usize;
            let other = random.below(bytes.len() as u32) as usize;
            let signs = b"{}[]:,\"'\\\n 0123456789-.eEnull#<|()?\xff\xc2\x00";
            match random.below(5) {
                0 => drop(bytes.remove(place)),
                1 => bytes[place] = signs[random.below(signs.len() as u32) as usize],
                2 => bytes.swap(place, other),
                3 => bytes[place] = bytes[other],
                // Repeats a part of the file.
                _ => {
                    let part = bytes[place.min(other)..place.max(other)].to_vec();
                    bytes.splice(place..place, part);
                }
            }
            if bytes.is_empty() {
                return;
            }
        }
        held::history(&bytes);
    });
}
